/**
 * The numbers that identify this library's strategies in messages. Never reuse a number for a different strategy. 4 and
 * 5 belonged to strategies that were removed.
 */
export const directMail = 1
export const rumorMongering = 2
export const directMailWithRepair = 3
export const pushThenPull = 6
export const antiEntropyOnly = 7
