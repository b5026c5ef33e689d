import { createHash, createPrivateKey, createPublicKey, sign } from 'node:crypto';
import type { asn1, pki } from 'node-forge';

type Forge = typeof import('node-forge');
type Asn1 = asn1.Asn1;

/** ecdsa-with-SHA256 (RFC 5758, 3.2). */
const signatureOid = '1.2.840.10045.4.3.2';

/** The fields of a certificate without its key. */
export type CertificateText = Pick<pki.Certificate, 'serialNumber' | 'validity'> & {
  readonly commonName: string;
  readonly extensions: object[];
};

/**
 * Makes a self-signed certificate for a P-256 key, whose handshakes cost a fraction of RSA's. node-forge only supports
 * RSA, but its ASN.1 functions build the certificate that Node signs.
 */
export function signCertificate(forge: Forge, text: CertificateText, privateKeyPem: string): string {
  const { asn1, pki, util } = forge;
  const privateKey = createPrivateKey(privateKeyPem);
  const publicKeyDer = createPublicKey(privateKey).export({ type: 'spki', format: 'der' });
  const certificate = pki.createCertificate();
  certificate.serialNumber = text.serialNumber;
  certificate.validity = text.validity;
  const name = [{ name: 'commonName', value: text.commonName }];
  certificate.setSubject(name);
  certificate.setIssuer(name);
  const keyId = createHash('sha1').update(publicKeyDer).digest('binary');
  certificate.generateSubjectKeyIdentifier = () => util.createBuffer(keyId);
  certificate.setExtensions(text.extensions);
  // Placeholders for what node-forge does not support. The right bytes replace them below.
  certificate.publicKey = pki.setRsaPublicKey(new forge.jsbn.BigInteger('3'), new forge.jsbn.BigInteger('3'));
  certificate.signatureOid = signatureOid;
  certificate.siginfo.algorithmOid = signatureOid;
  certificate.signature = '';

  const { Class, Type } = asn1;
  const algorithm = (): Asn1 =>
    asn1.create(Class.UNIVERSAL, Type.SEQUENCE, true, [
      asn1.create(Class.UNIVERSAL, Type.OID, false, asn1.oidToDer(signatureOid).getBytes()),
    ]);
  const whole = pki.certificateToAsn1(certificate);
  const parts = whole.value as Asn1[];
  // TBSCertificate (RFC 5280, 4.1): version, serialNumber, signature, issuer, validity, subject, subjectPublicKeyInfo,
  // extensions.
  const [signed] = parts as [Asn1];
  const fields = signed.value as Asn1[];
  fields[2] = algorithm();
  fields[6] = asn1.fromDer(publicKeyDer.toString('latin1'));
  const signature = sign('sha256', Buffer.from(asn1.toDer(signed).getBytes(), 'latin1'), privateKey).toString('latin1');
  parts[1] = algorithm();
  parts[2] = asn1.create(Class.UNIVERSAL, Type.BITSTRING, false, `\0${signature}`);
  return forge.pem.encode({ type: 'CERTIFICATE', body: asn1.toDer(whole).getBytes() });
}
