// The grammar of the random functions. `#name` stands for a random form of that rule.
//
// All functions have the same variables. While they warm up, `i`, `j` and `n` are integers, `x` and
// `m` numbers, `s` and `u` strings, `o` and `p` objects, `a` and `b` arrays. `t` is a typed array,
// and `k` an index.
//
// Later any of them may be anything, and the programs must still end soon. So all loops of a call
// share a count of steps, a sum has only one operand that can have grown, and arrays are written
// only at small indexes. No array can contain itself.
function grammar() {
  const words = (text) => text.trim().split(/\s+/);
  const forms = (text) => text.trim().split(/\s*\n\s*|\s{3,}/);

  // `ends` have no further depth. `plain` forms can be inlined, and `other` forms need a frame.
  return {
    small: { ends: words("0 1 1 2 2 3 4 5 7 8 31 32 33 255 -1 -2 -7") },
    large: {
      ends: words(`65536 1000003 94906267 2147483647 2147483648 -2147483648 4294967295 4294967296
        4503599627370496 9007199254740991`),
    },
    fraction: { ends: words("0.5 -0.5 1.5 0.1 2.5 1e21 -0 NaN Infinity") },
    bitwise: { ends: words("& | ^ >> >>>") },
    order: { ends: words("< <= > >=") },
    equality: { ends: words("=== !== == !=") },
    field: { ends: words("x x y z") },
    rounding: { ends: words("floor ceil trunc round") },
    unary: { ends: words("abs sqrt fround sin exp sign round floor") },
    letter: { ends: words(`"a" "b" "e" "1" "\\xe9" "\\u20ac"`) },
    integerVariable: { ends: words("n n n i shared level tally") },

    index: { ends: forms("k   k   0   1   2   (n & 3)   (steps & 7)   (k + 1)   (k / 2)") },
    key: { ends: forms(`"x"   "y"   "z"   k   (n & 1 ? "x" : "y")`) },

    integer: {
      ends: words("i i j j n n #small #small #large shared level tally SIZE"),
      plain: forms(`
        (#integer + #addend)   (#integer + #addend)   (#integer - #integer)   (#integer * #integer)
        (#integer * #large)   (#integer % #integer)   (#integer % #small)   (#integer % #large)
        (#integer / 2)   (#integer * 4 / 4)   (- #integer)   (~#number)   (#number | 0)
        (#integer #bitwise #integer)   (#number #bitwise #small)   (#integer << +(#integer))
        (#integer >>> 0)   ((#integer) ** 2)   (+ #boolean)   (#boolean + #addend)
        (#integerVariable++)   (--#integerVariable)   (n = #integer)
        (#boolean ? #integer : #integer)   (#integer || #integer)   (#integer && #integer)
        Math.#rounding(#number)   Math.abs(#integer)   Math.min(#integer, #integer)
        Math.max(#integer, #integer, #integer)   Math.imul(#number, #integer)   Math.clz32(#number)
        #array.length   t.length   #string.length   #string.charCodeAt(#index)   s.charCodeAt(j)
        #array[#index]   a[j]   (#array[#index] ?? 5)   t[#index]   t[j]   TABLE[#index]
        #object.#field   #object.#field   #object[#key]   (#object?.next?.x ?? 1)   o.inherited
        #array.push(#integer)   (#array.pop() ?? 0)   (o.#field += #addend)   (a[#index]++)`),
      other: forms(`
        #call   #call   #call   helper(#integer)   #object.sum()   new Point(#integer, j).sum()
        new Heir(#integer, j).sum()   new Point(i, #integer).double   (poke(), #integer)
        (hook.poke, #integer)   recurse(j & 3, #integer)   count(#integer, ...b)
        (() => #integer)()   ((n) => n + #addend)(#integer)   mapped(#integer, j)`),
    },
    addend: { ends: words("i j j #small #large"), plain: ["+(#integer)"] },

    number: {
      ends: forms("x   x   m   m   #fraction   #integer"),
      plain: forms(`
        #integer   #integer   (#number + +(#number))   (#number + x)   (#number - #number)
        (#number * #number)   (#number / #number)   (#integer / #integer)   (#number % #number)
        ((#number) ** 2)   ((#number) ** #small)   (- #number)   (m++)   (m = #number)
        Math.#unary(#number)   Math.min(#number, #number)   Math.max(#number, #integer)
        Math.pow(#number, #small)   Math.atan2(#number, #number)   Math.random()
        (#boolean ? #number : #integer)   t[#index]`),
    },

    boolean: {
      ends: forms("(i < j)   (x > 1)   (n & 1)   (steps < 2)   !j   true"),
      plain: forms(`
        (#integer #order #integer)   (#number #order #number)   (#integer #equality #integer)
        (#number #equality #number)   (#string #equality #string)   (#any #equality #any)
        (s[#index] #equality #letter)   (s[#index] #order #letter)   (#object #equality #object)
        (#object.next #equality o)   (#any #equality null)   (#any #equality undefined)
        ((i < j) #equality #any)   !#any   !#number   !#object.next   (#boolean && #boolean)
        (#boolean || #boolean)   (typeof #any === "undefined")   (typeof #any === typeof i)`),
      other: forms(`(#string #order #string)   (#object instanceof Point)   ("z" in #object)`),
    },

    string: {
      ends: forms(`s   s   s   u   #letter   "abc"`),
      plain: forms(`
        s[#index]   #string.charAt(#index)   (typeof #any)   (#boolean ? #string : #string)`),
      other: forms("(#string + s)   (#string + i)   `${#number}`   #string.slice(1)"),
    },

    object: {
      ends: words("o o o p p kept"),
      plain: forms(`
        ({ x: #integer, y: #number })   ({ y: j, x: #integer, next: #object })   (o.next ?? o)
        (#boolean ? #object : #object)   (p = #object)   new Point(#integer, #number)`),
      other: forms(`
        ({ ...#object, z: #integer })   new Heir(#integer, x)   ({ [#key]: #integer })`),
    },

    array: {
      ends: words("a a a b"),
      plain: forms("[#integer, #number, j]   (b = [#integer, i])   (#boolean ? a : b)"),
      other: forms("[...a, #integer]"),
    },

    any: {
      ends: words("i x s o p a null undefined"),
      plain: words("#integer #number #boolean #string #object #array #object.next"),
    },

    loop: {
      ends: forms(`
        for (let r = 0; r < 3; r++)   for (var q = j & 3; q >= 0; q--)   while (#boolean)
        for (const e of #array)   for (n of a)   for (m of t)   for (;;)`),
    },
    body: { ends: ["{ if (++steps > 9) break; #statement #jump #statement }"] },
    jump: {
      ends: forms(`
        ;   ;   if (#boolean) break;   if (#boolean) continue;   if (#boolean) return #any;`),
    },

    // How a function other than `main` ends, and how `main` calls it.
    result: { ends: words("#integer #number #boolean #object.x #call ({x:#integer})") },
    ending: {
      ends: forms(`
        return #result;   return #result;   return #call;   if (j < 7) return #result; throw j;
        for (;;) { if (++steps > 2) return #result; #statement }`),
    },
    use: {
      ends: forms(`
        m = #call;   m = #call;   #loop { if (++steps > 4) break; n = #call; }
        if (j > 2) return #call;   try { m = j > 1 ? #call : p.x; } catch { p = o; }`),
    },

    statement: {
      ends: forms(`
        n = #integer;   n = #integer;   m = #number;   m = #number;   n += #addend;   m += x;
        n++;   n--;   m--;   u = #string;   p = #object;   b = #array;   i = #integer;
        #integerVariable = #integer;   shared = #any === o ? s : j;   kept = #object;
        #object.#field = #number;   #object.#field = #integer;   o.#field = #string;
        #object.next = #object;   o.next = null;   p = o.next ?? p; o.next = { x: j, y: 1 };
        #array[#index] = #number;   a[#index] = #string;   a[a.length] = #integer;
        a[#index] = { x: #integer };   p = a[0]; a[0] = j; p = p?.x ? p : o;   b.push(#number);
        t[#index] = #number;   t[#index] = #integer;   t[#index] += #addend;
        [n, m] = #array;   [n, m = 2] = [m, n];   [, n, ...b] = a;
        if (#boolean) return #any;   if (#boolean && j > 5) throw #any;`),
      plain: forms(`
        #loop #body   #loop #body   #loop #body   if (#boolean) { #statement }
        if (#boolean) { #statement } else { #statement }   do #body while (#boolean);
        switch (#integer & 3) { case 0: #statement case 1: #statement break; default: #statement }
        switch (s[#index]) { case "a": #statement break; case "b": #statement }
        { let v = #integer; #statement n = v; }   { const v = #object; #statement p = v; }
        switch (j) { case 0: default: let v = i; case 100: n = v; }
        try { #statement #statement } catch (error) { n = -1; }`),
      other: forms(`
        u += #letter;   u += s;   poke();   hook.poke;   note(#any);   n = #call;   #call;
        #object[#key] = #number;   delete #object.#field;   a.length = 2;   ({ x: n, y: m } = o);
        try { #statement #statement } catch (error) { note(error); #statement }
        try { #statement } finally { #statement }   try { #loop #body } finally { note(n); }
        for (const key in #object) #body   for (n of produce(#array, j)) #body
        for (let r = 0; r < 2; r++) { const get = () => r + n; #statement m = get(); }
        { const add = (v) => { n -= v; }; add(#integer); #statement add(j); }
        { const get = () => v; if (j === 100) get(); let v = #integer; n = get(); }
        a.forEach((v, at) => { if (at < 3) n = v - #integer; });`),
    },
  };
}
