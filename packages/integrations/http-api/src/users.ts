// What the console and `lic user` share to manage personal keys. It runs in a browser, and may change in any version.

export { decodeSheet } from './spreadsheet/read-rows.ts';
export { issueKeys, type KeyTerms, type NewKey, prepareKeys } from './users/issue-keys.ts';
export { keysCsv } from './users/keys-csv.ts';
export { findLeavers, removeUsers } from './users/remove-users.ts';
export { readStaffList } from './users/staff-list.ts';
export { type AskUsers, allUserKeys } from './users/user-requests.ts';
