/**
 * The compliance suite of an office's store, for any test runner.
 *
 * @packageDocumentation
 */
export { type OfficeStoreSuiteOptions, testOfficeStore } from './store-suite.ts';
