import { sh } from './shell.ts';

/** Writes `ca.pem`, and `cert.pem` and `key.pem` for a directory server at 127.0.0.1. */
export async function writeLdapCertificates(directory: string): Promise<void> {
  const request = 'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30';
  await sh(
    `${request} -keyout ca.key -out ca.pem -subj /CN=test-ca
     ${request} -keyout key.pem -out cert.pem -subj /CN=directory -CA ca.pem -CAkey ca.key \\
       -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:false
     chmod 600 key.pem`,
    directory,
  );
}
