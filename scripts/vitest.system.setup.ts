import { beforeEach } from "vitest"

// A file can have both slow and fast tests. `pnpm test` runs the fast ones.
beforeEach(({ skip, task }) => {
  if (!task.file.name.endsWith(".system.test.ts") && !task.fullTestName.includes("[slow]")) skip()
})
