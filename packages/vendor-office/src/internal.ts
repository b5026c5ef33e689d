// Code that only the `lic` command uses. It may change in any version.
export { secretName } from './directory/layout.ts';
export { withProof } from './servers/messages.ts';
export { whyNotUnattended } from './servers/unattended-change.ts';
