/** The format JKS with one trusted certificate. Java reads its trust store without checking the final digest. */
export function javaKeyStore(der: Buffer): Buffer {
  const [head, alias, date, type] = ['feedfeed000000020000000100000002', '000161', '00'.repeat(8), '0005582e353039'];
  const length = der.length.toString(16).padStart(8, '0');
  return Buffer.concat([Buffer.from(head + alias + date + type + length, 'hex'), der, Buffer.alloc(20)]);
}
