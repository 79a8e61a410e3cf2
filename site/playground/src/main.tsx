import { mount } from "../../../packages/dashboard/page/mount.ts"
import { App } from "./App.tsx"

mount(<App />)
