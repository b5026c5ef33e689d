// What the tests of other packages use. It is not published.

export { commandFields } from '../ledger/commands/commands.ts';
export { LedgerFixture, sessionId, type TestClient, type TestFeature } from '../ledger/testing/ledger-fixture.ts';
export { LedgerKeys } from '../ledger/testing/ledger-keys.ts';
export { withoutIds } from '../ledger/testing/model/model-replies.ts';
export { viewsOfLedger, viewsOfModel } from '../ledger/testing/model/model-views.ts';
export { ReferenceModel } from '../ledger/testing/model/reference-model.ts';
export { anyText } from './any-text.ts';
