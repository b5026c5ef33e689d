// Code that only lic's own packages use. It may change in any version.

export { certificateExpiry } from './certificate-expiry.ts';
