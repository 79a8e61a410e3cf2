/** The commands of `pnpm lab` that simulate epidemics. */
import { command as antiEntropy } from "./antiEntropy.ts"
import { command as compare } from "./compare.ts"
import { command as directMail } from "./directMail.ts"
import { command as hops } from "./hops.ts"
import { command as pushThenPull } from "./pushThenPull.ts"
import { command as ring } from "./ring.ts"
import { command as rumor } from "./rumor.ts"
import { command as spatial } from "./spatial.ts"

/** All commands that simulate epidemics. */
export const commands = [rumor, antiEntropy, directMail, pushThenPull, ring, spatial, hops, compare] as const
