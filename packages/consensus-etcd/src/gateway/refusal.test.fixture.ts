import type { Answer } from './exchange.ts';
import type { Remedy } from './refusal.ts';

/**
 * Recorded responses of etcd to the same requests, byte for byte, each with its remedy. Versions 3.5.16 and 3.5.30
 * respond alike.
 */
export const recorded: readonly {
  readonly to: string;
  readonly remedy: Remedy;
  readonly answers: { readonly [version: string]: Answer };
}[] = [
  {
    to: 'a password, where authentication is off',
    remedy: 'nothing',
    answers: {
      '3.4.23': {
        status: 412,
        text: '{"error":"etcdserver: authentication is not enabled","message":"etcdserver: authentication is not enabled","code":9}',
      },
      '3.5.30': { status: 400, text: '{"code":9, "message":"etcdserver: authentication is not enabled"}' },
    },
  },
  {
    to: 'a wrong password',
    remedy: 'nothing',
    answers: {
      '3.4.23': {
        status: 400,
        text: '{"error":"etcdserver: authentication failed, invalid user ID or password","message":"etcdserver: authentication failed, invalid user ID or password","code":3}',
      },
      '3.5.30': {
        status: 400,
        text: '{"code":3, "message":"etcdserver: authentication failed, invalid user ID or password"}',
      },
    },
  },
  {
    to: 'a key of others',
    remedy: 'permission',
    answers: {
      '3.4.23': {
        status: 403,
        text: '{"error":"etcdserver: permission denied","message":"etcdserver: permission denied","code":7}',
      },
      '3.5.30': { status: 403, text: '{"code":7, "message":"etcdserver: permission denied"}' },
    },
  },
  {
    to: 'a revision that was compacted',
    remedy: 'nothing',
    answers: {
      '3.4.23': {
        status: 400,
        text: '{"error":"etcdserver: mvcc: required revision has been compacted","message":"etcdserver: mvcc: required revision has been compacted","code":11}',
      },
      '3.5.30': {
        status: 400,
        text: '{"code":11, "message":"etcdserver: mvcc: required revision has been compacted"}',
      },
    },
  },
  {
    to: 'a key twice in one transaction',
    remedy: 'nothing',
    answers: {
      '3.4.23': {
        status: 400,
        text: '{"error":"etcdserver: duplicate key given in txn request","message":"etcdserver: duplicate key given in txn request","code":3}',
      },
      '3.5.30': { status: 400, text: '{"code":3, "message":"etcdserver: duplicate key given in txn request"}' },
    },
  },
  {
    to: 'a request above --max-request-bytes',
    remedy: 'nothing',
    answers: {
      '3.4.23': {
        status: 400,
        text: '{"error":"etcdserver: request is too large","message":"etcdserver: request is too large","code":3}',
      },
      '3.5.30': { status: 400, text: '{"code":3, "message":"etcdserver: request is too large"}' },
    },
  },
  {
    to: 'a request above what gRPC takes',
    remedy: 'nothing',
    answers: {
      '3.4.23': {
        status: 429,
        text: '{"error":"grpc: received message larger than max (3000018 vs. 624288)","message":"grpc: received message larger than max (3000018 vs. 624288)","code":8}',
      },
      '3.5.30': {
        status: 429,
        text: '{"code":8, "message":"grpc: received message larger than max (3000018 vs. 624288)"}',
      },
    },
  },
  {
    to: 'no token',
    remedy: 'token',
    answers: {
      '3.4.23': {
        status: 400,
        text: '{"error":"etcdserver: user name is empty","message":"etcdserver: user name is empty","code":3}',
      },
      '3.5.30': { status: 400, text: '{"code":3, "message":"etcdserver: user name is empty"}' },
    },
  },
  {
    to: 'a JWT from before users were changed',
    remedy: 'token',
    answers: {
      '3.4.23': {
        status: 400,
        text: '{"error":"etcdserver: revision of auth store is old","message":"etcdserver: revision of auth store is old","code":3}',
      },
      '3.5.30': { status: 400, text: '{"code":3, "message":"etcdserver: revision of auth store is old"}' },
    },
  },
  {
    to: 'a JWT that is over',
    remedy: 'token',
    answers: {
      '3.4.23': {
        status: 401,
        text: '{"error":"etcdserver: invalid auth token","message":"etcdserver: invalid auth token","code":16}',
      },
      '3.5.30': { status: 401, text: '{"code":16, "message":"etcdserver: invalid auth token"}' },
    },
  },
  {
    to: 'a token that the member does not know',
    remedy: 'token',
    answers: {
      '3.4.23': {
        status: 401,
        text: '{"error":"etcdserver: invalid auth token","message":"etcdserver: invalid auth token","code":16}',
      },
      '3.5.30': { status: 401, text: '{"code":16, "message":"etcdserver: invalid auth token"}' },
    },
  },
  {
    to: 'a lease that is over',
    remedy: 'lease',
    answers: {
      '3.4.23': {
        status: 404,
        text: '{"error":"etcdserver: requested lease not found","message":"etcdserver: requested lease not found","code":5}',
      },
      '3.5.30': { status: 404, text: '{"code":5, "message":"etcdserver: requested lease not found"}' },
    },
  },
  {
    to: 'a write above the quota',
    remedy: 'space',
    answers: {
      '3.4.23': {
        status: 429,
        text: '{"error":"etcdserver: mvcc: database space exceeded","message":"etcdserver: mvcc: database space exceeded","code":8}',
      },
      '3.5.30': { status: 429, text: '{"code":8, "message":"etcdserver: mvcc: database space exceeded"}' },
    },
  },
  {
    to: 'a learner',
    remedy: 'elsewhere',
    answers: {
      '3.4.23': {
        status: 503,
        text: '{"error":"etcdserver: rpc not supported for learner","message":"etcdserver: rpc not supported for learner","code":14}',
      },
      '3.5.30': { status: 503, text: '{"code":14, "message":"etcdserver: rpc not supported for learner"}' },
    },
  },
  {
    to: 'a watch on a learner',
    remedy: 'elsewhere',
    answers: {
      '3.4.23': {
        status: 503,
        text: '{"error":{"grpc_code":14,"http_code":503,"message":"etcdserver: rpc not supported for learner","http_status":"Service Unavailable"}}',
      },
      '3.5.30': { status: 503, text: '{"error":{"code":14,"message":"etcdserver: rpc not supported for learner"}}' },
    },
  },
  {
    to: 'a write without a quorum',
    remedy: 'elsewhere',
    answers: {
      '3.4.23': {
        status: 503,
        text: '{"error":"etcdserver: request timed out","message":"etcdserver: request timed out","code":14}',
      },
      '3.5.30': { status: 503, text: '{"code":14, "message":"etcdserver: request timed out"}' },
    },
  },
  {
    to: 'a write without a leader',
    remedy: 'elsewhere',
    answers: {
      '3.4.23': {
        status: 500,
        text: '{"error":"context deadline exceeded","message":"context deadline exceeded","code":2}',
      },
      '3.5.30': { status: 504, text: '{"code":4, "message":"context deadline exceeded"}' },
    },
  },
  {
    to: 'a keep-alive without a leader',
    remedy: 'elsewhere',
    answers: {
      '3.4.23': {
        status: 503,
        text: '{"error":{"grpc_code":14,"http_code":503,"message":"etcdserver: no leader","http_status":"Service Unavailable"}}',
      },
      '3.5.30': { status: 503, text: '{"error":{"code":14,"message":"etcdserver: no leader"}}' },
    },
  },
  {
    to: 'a member that stops',
    remedy: 'elsewhere',
    answers: {
      '3.4.23': { status: 503, text: '{"error":"transport is closing","message":"transport is closing","code":14}' },
      '3.5.30': { status: 504, text: '{"code":4, "message":"context deadline exceeded"}' },
    },
  },
];
