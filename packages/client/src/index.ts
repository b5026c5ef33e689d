/// <reference lib="esnext.disposable" preserve="true" />
/**
 * The license client for products, under Node and in browsers. It checks seats out and in, verifies servers and grants
 * against the vendor's license, and keeps its seats when a server fails. Import it from `@lic/client`.
 *
 * Begin with {@link createClient}, {@link Client.withLicense} and {@link Grant}. {@link openBorrow} and
 * {@link openLicense} work without a server. For trials, license keys and the customer's settings, use
 * `@lic/client/node`.
 *
 * @packageDocumentation
 */

export type { HostFacts, SeatsTaken } from '@lic/core';
export { isLicError, LicError } from '@lic/interfaces';
export { openLicense } from '#open-license';
export type { NewBorrow } from './borrow/borrowing.ts';
export type { EarlyReturn } from './borrow/early-return.ts';
export { type Borrowed, type OpenBorrow, type OpenBorrowOptions, openBorrow } from './borrow/open-borrow.ts';
export type { BorrowStore } from './borrow/stored-borrow.ts';
export type { Consumed } from './calls/consumed.ts';
export { createClient } from './client.ts';
export type { AdminResult, BookingClient, Client, ClientEvents, ProductClient } from './client-interface.ts';
export { type ConnectOptions, connectTo, type ServerConnection } from './connection/direct.ts';
export { type ClientErrorCode, clientErrorCodes } from './errors/error-codes.ts';
export { ClientError, DenialError, isDenialError } from './errors/errors.ts';
export { isSeatLost, SeatLostError } from './errors/seat-lost.ts';
export type { Listenable } from './events/emitter.ts';
export type { Grant, GrantEvents, SeatSource } from './grants/grant.ts';
export type { Health, HealthState } from './health.ts';
export type { LicensedFeature } from './licenses/licensed-features.ts';
export type { GrantState } from './logic/grants/holding.ts';
export type {
  AbortOptions,
  BookOptions,
  BorrowOptions,
  CheckoutAllOptions,
  CheckoutOptions,
  ClientLogger,
  ClientOptions,
  ConsumeOptions,
  FeatureRequest,
  HolderOptions,
  Identity,
  Revoked,
  SeatOptions,
  StatusOptions,
  TrustOptions,
} from './options/options.ts';
export type { LicenseStore, Machine } from './standalone/license-store.ts';
export type { Seats } from './standalone/local-calls.ts';
export type { OpenLicense, OpenLicenseOptions } from './standalone/open-license.ts';
export type { CallTrace } from './tracing/call-trace.ts';
