/**
 * Runs generated programs on whole nodes, and checks that maps, CRDTs and presence behave like the plain data that they
 * stand for. Other tests show that the copies become equal. These tests show that the copies get the value which the
 * application has meant.
 */
import { describe, it } from "@effect/vitest"
import { scaled } from "../support/scale.ts"
import { crdtSubjects } from "./crdts.ts"
import { mapSubject } from "./maps.ts"
import { presenceSubject } from "./presence.ts"
import { type AnySubject, compareWithIdleCalls, compareWithModel, programs } from "./programs.ts"

interface Feature {
  readonly name: string
  readonly subjects: ReadonlyArray<AnySubject>
  /** The number of programs that are compared with the model, and the number that run in a partition. */
  readonly runs: readonly [number, number]
}

const features: ReadonlyArray<Feature> = [
  { name: "a map", subjects: [mapSubject(Infinity), mapSubject(4000)], runs: [scaled(4, 500), scaled(2, 500)] },
  { name: "presence", subjects: [presenceSubject], runs: [scaled(4, 500), scaled(2, 500)] },
  // Each type has its own tests, because a few random programs would leave out most of the types.
  ...crdtSubjects.map((subject): Feature => ({
    name: `the CRDT ${subject.name}`,
    subjects: [subject],
    runs: [scaled(1, 50), scaled(1, 50)]
  }))
]

for (const { name, runs: [modelRuns, partitionRuns], subjects } of features) {
  describe(name, () => {
    it.prop(
      "gives the same results as its model, if the nodes sync after each step",
      { program: programs(subjects, [3, 2, 1, 2]) },
      ({ program }) => compareWithModel(program),
      { arbitrary: { runs: modelRuns, size: 16 } }
    )

    it.prop(
      "ends a partition with the same value if a program adds reads, and updates that change nothing",
      { program: programs(subjects, [2, 3, 2]) },
      ({ program }) => compareWithIdleCalls(program),
      { arbitrary: { runs: partitionRuns, size: 16 } }
    )
  })
}
