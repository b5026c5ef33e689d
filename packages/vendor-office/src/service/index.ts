/**
 * The HTTP service of a vendor's office, which `lic office serve` runs.
 *
 * @packageDocumentation
 */
export { OfficeService, type OfficeServiceOptions } from './office-service.ts';
