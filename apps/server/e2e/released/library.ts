/** The imports of a product under Node. The same file is bundled with the packages of a release. */
export { createClient, openBorrow } from '@lic/client';
export { fileBorrowStore } from '@lic/client/node';
export { tcp } from '@lic/transport-tcp';
export { ws } from '@lic/transport-ws';
