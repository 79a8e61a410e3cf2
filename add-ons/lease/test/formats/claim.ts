/** A claim in the metadata of a member, in hex. Nodes of other releases read these bytes, so never change them here. */
export const committedClaim =
  "3020080573746f7265100d31302e302e302e313a373934361806416374697665210a280d31302e302e302e313a37393436"
