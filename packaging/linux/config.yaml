# yaml-language-server: $schema=/usr/share/lic/schemas/config.schema.json
# One license server. All keys: /usr/share/doc/lic/manual/docs/reference/configuration.md

# Put these two files of the vendor into /etc/lic, and remove the # before both lines.
#license: license.lic
#vendorKey: vendor.pub

# The vendor needs this key for the license. To show it: sudo -u lic lic identity -o /etc/lic
identity: identity.key
data: /var/lib/lic
listen: [tls://0.0.0.0:7411]
