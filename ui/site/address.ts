// SPDX-License-Identifier: Apache-2.0
/** The place of the site, as browsers see it. */
export interface SiteAddress {
  /** The origin, without a slash at its end. */
  readonly url: string;
  /** Whether only this machine can reach the site. Only such a site offers the one-time address. */
  readonly isLocal: boolean;
}
