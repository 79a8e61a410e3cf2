/**
 * Runs generated programs on whole nodes, and checks that maps, CRDTs and presence behave like the plain data that they
 * stand for. Other tests show that the copies become equal. These tests show that the copies get the value which the
 * application has meant.
 */
import { assert, describe, it } from "@effect/vitest"
import { scaled } from "../support/scale.ts"
import { crdtSubjects } from "./crdts.ts"
import { mapSubject } from "./maps.ts"
import { presenceSubject } from "./presence.ts"
import { type AnySubject, compareWithModel, programs, runInPartition } from "./programs.ts"

const features: Record<string, ReadonlyArray<AnySubject>> = {
  "a map": [mapSubject(Infinity), mapSubject(4000)],
  "a CRDT": crdtSubjects,
  presence: [presenceSubject]
}

for (const [feature, subjects] of Object.entries(features)) {
  describe(feature, () => {
    it.prop(
      "gives the same results as its model, if the nodes sync after each step",
      { program: programs(subjects, [3, 2, 1, 2]) },
      ({ program }) => compareWithModel(program),
      { arbitrary: { runs: scaled(4, 500), size: 16 } }
    )

    it.prop(
      "ends a partition with the same value if a program adds reads, and updates that change nothing",
      { program: programs(subjects, [2, 3, 2]) },
      ({ program }) => assert.deepStrictEqual(runInPartition(program, true), runInPartition(program, false)),
      { arbitrary: { runs: scaled(2, 500), size: 16 } }
    )
  })
}
