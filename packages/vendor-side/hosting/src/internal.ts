/** What other packages of lic need of this one. It may change in any version. */

export { startCustomerServer } from './customer/customer-server.ts';
export { hostingLimits } from './process/hosting-limits.ts';
export type { ListedPool } from './process/unknown-pools.ts';
export {
  type HostingTime,
  requestClosing,
  requestErasure,
  requestPools,
  requestRecovery,
  requestReopening,
  requestTime,
} from './process/vendor-requests.ts';
export type { ReportProcess } from './reports/reader-pool.ts';
export { copyStorage } from './storage/copy/copy-storage.ts';
export {
  assertLive,
  type CopyRecord,
  copyRecordSchema,
  movedAway,
  notLive,
  type PlaceState,
  type ReadPlace,
  type StoragePlace,
  type StoredItem,
} from './storage/copy/storage-place.ts';
export { endOf } from './storage/customer-log.ts';
export { directoryPlace } from './storage/directory/directory-place.ts';
export { directoryMailboxes, openDirectoryInbox } from './storage/directory/requests.ts';
export { summarizeLog } from './storage/replay-log.ts';
export { type Inbox, type Mailboxes, serveRequests } from './storage/requests.ts';
export { type RunningProcess, sharedInbox, sharedMailboxes } from './storage/shared/requests.ts';
export { sharedLimits } from './storage/shared/shared-limits.ts';
export {
  type Confirmation,
  type ConfirmRequest,
  type CustomerChange,
  type CustomerMark,
  type CustomerRow,
  type DocumentKey,
  defaultHoldMs,
  type LoadedCustomer,
  type Operation,
  runningMs,
  type StoreEpoch,
  type StoreState,
  type Takeover,
} from './storage/shared/shared-store.ts';
