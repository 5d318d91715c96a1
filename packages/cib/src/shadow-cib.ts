/** Determines which file, if any, is used in place of the live CIB. */

/** The directory in which Pacemaker keeps shadow CIBs. */
export const SHADOW_CIB_FOLDER = '/var/lib/pacemaker/cib';

export function shadowCibPath(name: string, directory: string): string {
  return `${directory}/shadow.${name}`;
}

/**
 * Returns the path of the original from which a shadow CIB was copied. The original is kept next to the copy, so that
 * a commit applies only the changes made in the copy.
 */
export function shadowCibOriginPath(copy: string): string {
  return copy.replace(/[^/]*$/, '.$&.origin');
}

/** Returns the file that `CIB_shadow` or `CIB_file` selects, or undefined for the live CIB. */
export function cibFileOfEnvironment(
  environment: Readonly<Record<string, string | undefined>>,
  shadowDirectory: string = SHADOW_CIB_FOLDER,
): string | undefined {
  const { CIB_shadow: shadow = '', CIB_shadow_dir: directory = '', CIB_file: path } = environment;
  if (shadow !== '') return shadowCibPath(shadow, directory === '' ? shadowDirectory : directory);
  return path === '' ? undefined : path;
}

/** The environment variables that select a CIB file. Programs that must use the live cluster must not inherit them. */
export const CIB_FILE_VARIABLES: readonly string[] = ['CIB_shadow', 'CIB_shadow_dir', 'CIB_file'];
