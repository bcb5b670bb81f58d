//! Honours `-fcommon`, with which several files may define the same variable without a value. Older
//! tools need it. LLVM crashes on such "common" symbols for WebAssembly, so we make them weak in
//! its intermediate code. The linker then keeps the definition with a value, or else the first.

/// Takes IR with lines such as `@count = common hidden global i32 0`.
pub(super) fn make_weak(code: &str) -> String {
    let lines = code.split('\n').map(|line| {
        let name = line.split(' ').next().filter(|name| name.starts_with('@'));
        let rest = name.and_then(|name| line.strip_prefix(name)?.strip_prefix(" = common "));
        match name.zip(rest) {
            Some((name, rest)) => format!("{name} = weak {rest}"),
            None => line.to_owned(),
        }
    });
    lines.collect::<Vec<_>>().join("\n")
}
