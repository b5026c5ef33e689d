/** The most clients that one customer's hosted server has at a time, however many seats were sold. */
export const hostedClientsMax = 20_000;

/** The `agent` in the hello of a command that takes no seat. A hosted server keeps some connections free for these. */
export const administrationAgent = 'lic admin';
