// What the office and the hosting processes agree on, for lic's own packages. It may change in any version.

export { type HostedAdmins, hostedAdminsSchema, isPresentAdmin } from './hosted-admins.ts';
export { hostedClientsMax } from './hosted-clients.ts';
export {
  type HostedFigures,
  type HostingPullAnswer,
  type HostingPullBody,
  hostedFiguresSchema,
  hostingPull,
  labelOfAccessId,
  labelOfTlsName,
  labelSchema,
} from './hosting-pull.ts';
export {
  accessSecretOf,
  formatHostingSecret,
  type HostingSecret,
  hostedIdentityOf,
  parseHostingSecret,
  pullTokenOf,
} from './hosting-secret.ts';
export {
  generationOfCheck,
  personalAccessIdOf,
  personalCheckOf,
  publicKeyOfAccessId,
  shortPersonalKeyOf,
} from './personal-key-checks.ts';
