// The usage record has some facts only as sentences. The console imports this file, so it must not import a schema.

/** Whether the usage record's reason for a revocation or removal is the default that the commands send. */
export function isDefaultReason(reason: string): boolean {
  return /^(revoked|removed) by an administrator$/.test(reason);
}
