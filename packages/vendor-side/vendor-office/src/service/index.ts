/**
 * The HTTP service of a vendor's office, which `lic office serve` runs.
 *
 * @packageDocumentation
 */

export type { StaffSignInOptions } from '../staff-page/provider-sign-in.ts';
export { OfficeService, type OfficeServiceOptions } from './office-service.ts';
