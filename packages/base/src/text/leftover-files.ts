/** Recognizes the files that editors and package managers leave next to a configuration file. */
const OF_EDITORS = /^\..+\.sw[a-p]$|~$|\.conf\.[NO]$|^#.+#$|^\.#/;
const OF_PACKAGES = /\.((dpkg|ucf)-(old|new|dist|bak|tmp)|(rpm|pac)(new|save|orig)|apk-new)$/;

/** `name` has no directory. */
export function isLeftoverFile(name: string): boolean {
  return OF_EDITORS.test(name) || OF_PACKAGES.test(name);
}
