// Checks of PEM certificates and keys on Node, for lic's own packages. They may change in any version.
export { certificatesIn, whyNoPair, whyNoPem } from '../node/pem.ts';
