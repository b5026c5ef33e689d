/** The most clients that one customer's hosted server has at a time, however many seats were sold. */
export const hostedClientsMax = 20_000;
