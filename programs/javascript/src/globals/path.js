// The module `path` for POSIX, as https://nodejs.org/api/path.html describes it. A task's working
// directory is its root.
"use strict";
(function () {
  const checked = (path) => {
    if (typeof path !== "string") throw new TypeError(`a path must be text, not ${typeof path}`);
    return path;
  };
  const isAbsolute = (path) => checked(path).startsWith("/");

  // Without empty names and dots, except for `..` at the beginning of a relative path.
  const namesOf = (path) => {
    const names = [];
    for (const name of path.split("/")) {
      if (name === "" || name === ".") continue;
      if (name !== "..") names.push(name);
      else if (names.length > 0 && names.at(-1) !== "..") names.pop();
      else if (!isAbsolute(path)) names.push(name);
    }
    return names;
  };

  const normalize = (path) => {
    const root = isAbsolute(path) ? "/" : "";
    const normal = root + namesOf(path).join("/") || ".";
    return path.endsWith("/") && normal !== "/" ? `${normal}/` : normal;
  };

  const resolve = (...paths) => {
    const whole = paths.reduce((base, path) => (isAbsolute(path) ? path : `${base}/${path}`), "/");
    return `/${namesOf(whole).join("/")}`;
  };

  const relative = (from, to) => {
    const [start, end] = [from, to].map((path) => namesOf(resolve(path)));
    let common = 0;
    while (common < start.length && start[common] === end[common]) common += 1;
    return [...start.slice(common).fill(".."), ...end.slice(common)].join("/");
  };

  const parse = (path) => {
    const root = isAbsolute(path) ? "/" : "";
    const trimmed = path.replace(/\/+$/, "");
    const slash = trimmed.lastIndexOf("/");
    const base = trimmed.slice(slash + 1);

    const dot = base.lastIndexOf(".");
    const ext = dot > 0 && base !== ".." ? base.slice(dot) : "";
    const dir = slash > 0 ? trimmed.slice(0, slash) : root;
    return { root, dir, base, ext, name: base.slice(0, base.length - ext.length) };
  };

  const format = ({ root = "", dir, base, name = "", ext = "" }) => {
    const file = base || name + ext.replace(/^(?=[^.])/, ".");
    return dir && dir !== root ? `${dir}/${file}` : root + file;
  };

  const basename = (path, suffix) => {
    const { base } = parse(path);
    if (path === suffix) return "";
    const hasSuffix = suffix && base !== suffix && base.endsWith(suffix);
    return hasSuffix ? base.slice(0, -suffix.length) : base;
  };

  const posix = { sep: "/", delimiter: ":", isAbsolute, normalize, resolve, relative };
  return Object.assign(posix, {
    posix,
    parse,
    format,
    basename,
    // Like node, this keeps two slashes at the beginning, to which POSIX allows a meaning.
    dirname: (path) => (/^\/\/[^/]+\/*$/.test(path) ? "//" : parse(path).dir || "."),
    extname: (path) => parse(path).ext,
    join: (...paths) => normalize(paths.filter(checked).join("/")),
  });
})
