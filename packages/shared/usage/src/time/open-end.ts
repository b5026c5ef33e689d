/**
 * While seats are in use, the leader logs every few minutes that it runs. So if the last record is older than this, no
 * server has run since.
 */
export const openEndMsMax = 15 * 60_000;
