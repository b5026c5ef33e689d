/** Why a policy can't have lines with these keywords. */
const reasons: Readonly<Record<string, string>> = {
  REPORTLOG: 'lic always records usage. See "lic report".',
  NOLOG: 'a policy does not control logging. Set "logLevel" in the configuration of each server.',
  DEBUGLOG: 'a policy does not control logging. Set "logLevel" in the configuration of each server.',
  AUTOMATIC_REREAD: 'lic does not reread licenses automatically. Use "lic license add".',
  FQDN_MATCHING:
    'lic compares the full host name that the client reports. In the policy, write the name exactly as "lic status" shows it.',
  DAEMON_SELECT_TIMEOUT: 'this setting applies only to the FlexNet daemon.',
  MAX_CONNECTIONS: 'a policy limits seats, not connections.',
};

const activation = 'lic has no activations or trusted storage. For offline use, see "borrow" in the policy.';

/** Why lines with this keyword are always omitted; undefined if they are not. */
export function reasonToLeaveOut(keyword: string): string | undefined {
  if (/^ACTIVATION_\w+$|^(?:IN|EX)CLUDE(?:ALL)?_ENTITLEMENT$/.test(keyword)) return activation;
  return Object.hasOwn(reasons, keyword) ? reasons[keyword] : undefined;
}
