/**
 * Metrics in Prometheus's text format, written in steps that don't block a busy server.
 *
 * @packageDocumentation
 */
export { type Family, type Sample, single, writeFamilies } from './family.ts';
export { Histogram } from './histogram.ts';
