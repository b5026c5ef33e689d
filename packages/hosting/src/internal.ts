/** What other packages of lic need of this one. It may change in any version. */
export {
  type Confirmation,
  type ConfirmRequest,
  type CustomerChange,
  type CustomerMark,
  type CustomerRow,
  type DocumentKey,
  defaultHoldMs,
  type Epoch,
  type LoadedCustomer,
  type Operation,
  runningMs,
  type StoreState,
  type Takeover,
} from './storage/shared/shared-store.ts';
