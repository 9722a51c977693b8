/** The access token. Programs send it as a bearer token; browsers get a cookie derived from it. */

import { createHash, createHmac, timingSafeEqual } from 'node:crypto';

const COOKIE = 'ordeal-session';
/** A shorter token could be guessed. */
export const TOKEN_CHARS_MIN = 16;

const formatCookie = (value: string, seconds: number): string =>
  `${COOKIE}=${value}; Path=/; HttpOnly; SameSite=Lax; Max-Age=${seconds}`;

/** The Set-Cookie value that logs a browser out. */
export const EXPIRED_COOKIE = formatCookie('', 0);

export class Token {
  readonly #token: string;
  readonly #session: string;

  constructor(token: string) {
    this.#token = token;
    // Derive the session from the token, so that it survives a restart but ends if the token changes. The HMAC hides
    // the token.
    this.#session = createHmac('sha256', token).update('ordeal session 1').digest('base64url');
  }

  /** Whether a request's headers carry the token or the session made from it. */
  isInHeaders(headers: { readonly authorization?: string | undefined; readonly cookie?: string | undefined }): boolean {
    const bearer = /^Bearer ([\x21-\x7e]{1,500})$/i.exec(headers.authorization ?? '')?.[1];
    if (bearer !== undefined) return this.matches(bearer);
    const cookie = findSessionCookie(headers.cookie);
    return cookie !== undefined && isEqualInConstantTime(cookie, this.#session);
  }

  /** A token has no spaces, but copying one often adds some. */
  matches(candidate: unknown): boolean {
    return typeof candidate === 'string' && isEqualInConstantTime(candidate.trim(), this.#token);
  }

  /**
   * The Set-Cookie value. Scripts can't read the cookie. With SameSite=Lax, links from mail and pull requests still
   * work, but other sites' forms, frames and scripts send no cookie.
   */
  get sessionCookie(): string {
    return formatCookie(this.#session, 30 * 86_400);
  }
}

/** Ignores other cookies, such as a load balancer's. */
export function findSessionCookie(header = ''): string | undefined {
  return new RegExp(`(?:^|;\\s*)${COOKIE}=([\\w-]{1,100})(?:;|$)`).exec(header)?.[1];
}

/** Compares digests, so that timing reveals neither a matching prefix nor the length. */
function isEqualInConstantTime(a: string, b: string): boolean {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
  return timingSafeEqual(digest(a), digest(b));
}
