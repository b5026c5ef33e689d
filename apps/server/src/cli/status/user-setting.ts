import type { Answered } from '@lic/common/src/remote/requests.ts';
import { parseLicense, splitLicenses } from '@lic/core';
import { serversVariable } from '@lic/protocol/internal';

/** The environment variable with which the vendor's products find the servers of this report, with its value. */
export function userSetting({ report, license }: Answered): string | undefined {
  if (license === undefined) return undefined;
  // The addresses are those of the reporting server's configuration.
  if (report.noticeDetails.some(({ code }) => code === 'ADDRESS_OUTDATED'))
    return "not shown while a server's configuration still contains the address of a replaced machine";
  return `${variableIn(license)}=${report.servers.flatMap(({ addresses }) => addresses.slice(0, 1)).join()}`;
}

function variableIn(licenses: string): string {
  try {
    return serversVariable(parseLicense(splitLicenses(licenses)[0]).vendor);
  } catch {
    // A newer license may have terms that this release can't parse. Every vendor's products read this variable.
    return 'LIC_SERVERS';
  }
}
