/** The placeholders for the names of users and hosts that the reader may not see. */
export const masked = { user: '***', host: '***' } as const;
