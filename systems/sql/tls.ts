/**
 * The TLS modes that PostgreSQL's and MySQL's own clients share. Their Node drivers mean other things by them, or
 * ignore them.
 */

import { type Certificates, readCertificates } from '../address.ts';

export type TlsMode = 'disable' | 'prefer' | 'require' | 'verify-ca' | 'verify-full';

export interface TlsSettings extends Certificates {
  readonly rejectUnauthorized: boolean;
  readonly verifyIdentity: boolean;
}

/** Looks a mode up by the database's name for it. Throws an Error that lists the names. */
export function parseTlsMode(parameter: string, name: string, modes: { readonly [name: string]: TlsMode }): TlsMode {
  const [, mode] = Object.entries(modes).find(([known]) => known.toLowerCase() === name.toLowerCase()) ?? [];
  if (mode === undefined) throw new Error(`url: unknown ${parameter}; available: ${Object.keys(modes).join(', ')}`);
  return mode;
}

/**
 * Only "prefer" without certificates falls back to plain text, and only if the server does not offer TLS to this user.
 */
export async function connectWithTls<Connection>(
  mode: TlsMode,
  files: Parameters<typeof readCertificates>[0],
  connect: (tls: TlsSettings | null) => Promise<Connection>,
): Promise<Connection> {
  if (mode === 'disable') return connect(null);
  const certificates = readCertificates(files);
  if (mode === 'verify-ca' && certificates.ca === undefined)
    throw new Error('unable to verify the server without the certificate of its authority');
  const verifyIdentity = mode === 'verify-full';
  try {
    return await connect({
      ...certificates,
      verifyIdentity,
      rejectUnauthorized: verifyIdentity || 'ca' in certificates,
    });
  } catch (error) {
    const isOptional = mode === 'prefer' && Object.keys(certificates).length === 0;
    if (isOptional && /does not support (?:SSL|secure)|pg_hba\.conf/.test((error as Error).message))
      return connect(null);
    throw error;
  }
}
