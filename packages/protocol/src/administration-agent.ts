/** The `agent` in the hello of a command that takes no seat. A hosted server keeps some connections free for these. */
export const administrationAgent = 'lic admin';
