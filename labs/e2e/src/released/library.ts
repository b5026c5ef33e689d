/** The imports of a product under Node. The same file is bundled with the packages of a release. */
import * as client from '@lic/client';
import * as clientForNode from '@lic/client/node';

export { tcp } from '@lic/transport-tcp';
export { ws } from '@lic/transport-ws';

// A release that lacks one of these names still builds, and exports undefined.
export const { createClient, openBorrow, openLicense } = client;
export const { createClient: createNodeClient, fileBorrowStore, fileLicenseStore, thisMachine } = clientForNode;
