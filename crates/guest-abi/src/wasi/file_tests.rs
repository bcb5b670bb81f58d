//! The file system of a job with files, through the calls of a guest.

use super::fixture::{DATA, OUT, World, job_files};
use super::paths::{OFLAG_CREATE, OFLAG_DIRECTORY, OFLAG_EXCLUSIVE, OFLAG_TRUNCATE};
use super::rights::{FD_READ, FD_WRITE};
use super::tree::FIXED_TIME_NS;
use super::{REDUCE_RANDOM_TASK, WasiFunction as F, WasiResult};
use crate::files::{TaskLabel, TaskOutput};
use proptest::prelude::*;
use std::sync::Arc;

const FILES: &[(&str, &str)] = &[
    ("common", "shared"),
    ("data/empty", ""),
    ("data/model.bin", "weights in two chunks"),
];
/// Where tests put the first and the second path of a call.
const FIRST: u64 = 8 * 1024;
const SECOND: u64 = 16 * 1024;

impl World {
    fn text(&mut self, at: u64, text: &str) -> u64 {
        self.put(at, text.as_bytes());
        text.len() as u64
    }

    fn open(&mut self, path: &str, oflags: u32, rights: u64) -> Result<u64, u64> {
        let len = self.text(FIRST, path);
        match self.call(
            F::PathOpen,
            &[3, 1, FIRST, len, oflags.into(), rights, 0, 0, OUT],
        ) {
            0 => Ok(self.u32(OUT).into()),
            errno => Err(errno),
        }
    }

    pub(super) fn create(&mut self, path: &str) -> u64 {
        self.open(path, OFLAG_CREATE, FD_READ | FD_WRITE).unwrap()
    }

    fn write(&mut self, fd: u64, text: &str) {
        let len = self.text(DATA, text);
        let array = self.iovecs(&[(DATA, len)]);
        assert_eq!(self.call(F::FdWrite, &[fd, array, 1, OUT]), 0);
    }

    fn save(&mut self, path: &str, text: &str) {
        let fd = self.create(path);
        self.write(fd, text);
        assert_eq!(self.call(F::FdClose, &[fd]), 0);
    }

    fn read(&mut self, fd: u64) -> String {
        let array = self.iovecs(&[(DATA, 3), (DATA + 3, 29_997)]);
        assert_eq!(self.call(F::FdRead, &[fd, array, 2, OUT]), 0);
        String::from_utf8(self.bytes(DATA, self.u32(OUT) as usize).to_vec()).unwrap()
    }

    fn load(&mut self, path: &str) -> String {
        let fd = self.open(path, 0, FD_READ).unwrap();
        self.read(fd)
    }

    /// Calls a function with one path or two.
    fn change(&mut self, function: F, first: &str, second: &str) -> u64 {
        let (first, second) = (self.text(FIRST, first), self.text(SECOND, second));
        match function {
            F::PathLink => self.call(function, &[3, 0, FIRST, first, 3, SECOND, second]),
            F::PathSymlink => self.call(function, &[FIRST, first, 3, SECOND, second]),
            _ => self.call(function, &[3, FIRST, first, 3, SECOND, second]),
        }
    }

    /// The entry at `cookie`. The buffer cuts the next one off.
    fn entry(&mut self, fd: u64, cookie: u64) -> Option<String> {
        assert_eq!(self.call(F::FdReaddir, &[fd, DATA, 48, cookie, OUT]), 0);
        (self.u32(OUT) > 0).then(|| {
            assert_eq!(self.u64(DATA), cookie + 1);
            let name = self.bytes(DATA + 24, self.u32(DATA + 16) as usize);
            String::from_utf8(name.to_vec()).unwrap()
        })
    }

    fn stat(&mut self, path: &str) -> [u64; 8] {
        let len = self.text(FIRST, path);
        assert_eq!(self.call(F::PathFilestatGet, &[3, 0, FIRST, len, OUT]), 0);
        std::array::from_fn(|field| self.u64(OUT + 8 * field as u64))
    }

    fn argument(&mut self) -> String {
        assert_eq!(self.call(F::ArgsGet, &[OUT, DATA]), 0);
        let text = std::ffi::CStr::from_bytes_until_nul(self.bytes(DATA, 1000));
        text.unwrap().to_str().unwrap().to_owned()
    }

    fn price<T>(&mut self, work: impl FnOnce(&mut Self) -> T) -> i64 {
        let before = self.fuel.0;
        work(self);
        before - self.fuel.0
    }
}

fn label(name: &str, rate: &str) -> TaskLabel {
    TaskLabel {
        name: name.into(),
        parameters: vec![("rate".into(), rate.into())],
    }
}

fn task(input: Vec<u8>, argument: &str) -> World {
    World::build(|config| {
        config.files = Some(job_files(FILES));
        config.stdin = input.into();
        config.argv = vec![argument.into()];
    })
}

#[test]
fn a_path_is_resolved_below_its_directory() {
    let mut world = World::with_files(FILES);
    assert_eq!(world.change(F::PathSymlink, "../data", "tmp/link"), 0);
    assert_eq!(world.change(F::PathSymlink, "loop", "loop"), 0);
    assert_eq!(world.change(F::PathSymlink, "..", "up"), 0);
    for path in [
        "data/model.bin",
        ".//tmp/../data/./model.bin",
        "tmp/link/model.bin",
    ] {
        assert_eq!(world.load(path), FILES[2].1, "{path}");
    }
    let long = "n".repeat(256);
    let refused = [
        ("", 44),
        ("none/../common", 44),
        ("common/", 54),
        ("common/.", 54),
        ("/common", 76),
        ("data/../../common", 76),
        ("up/common", 76),
        ("loop", 32),
        (&long, 37),
    ];
    for (path, errno) in refused {
        assert_eq!(world.open(path, 0, FD_READ), Err(errno), "{path}");
    }
    assert_eq!(world.open("out/..\\a", OFLAG_CREATE, 0), Err(25));
    assert_eq!(
        world.open("loop", OFLAG_CREATE | OFLAG_EXCLUSIVE, 0),
        Err(20)
    );
}

#[test]
fn the_files_of_the_job_are_read_only_but_their_folders_take_new_ones() {
    let mut world = World::with_files(FILES);
    assert_eq!(world.open("common", 0, FD_WRITE), Err(69));
    assert_eq!(world.open("common", OFLAG_TRUNCATE, 0), Err(69));
    world.save("data/index", "new");
    for function in [F::PathUnlinkFile, F::PathRename, F::PathLink] {
        assert_eq!(world.change(function, "common", "out/a"), 69);
    }
    assert_eq!(world.change(F::PathRename, "data", "out/a"), 69);
    assert_eq!(world.change(F::PathRename, "data/index", "common"), 69);
    assert_eq!(
        world.load("common") + &world.load("data/index"),
        "sharednew"
    );
}

#[test]
fn inodes_count_up_and_times_are_fixed() {
    let mut world = World::with_files(FILES);
    world.save("new", "abc");
    let paths = [
        ".",
        "common",
        "data",
        "data/empty",
        "data/model.bin",
        "out",
        "tmp",
        "input",
    ];
    assert_eq!(
        paths.map(|path| world.stat(path)[1]),
        [1, 2, 3, 4, 5, 6, 7, 8]
    );
    let time = FIXED_TIME_NS;
    assert_eq!(world.stat("new"), [1, 9, 4, 1, 3, time, time, time]);
    let fd = world.create("new");
    assert_eq!(world.call(F::FdFilestatSetTimes, &[fd, 5, 6, 0b1101]), 28);
    assert_eq!(world.call(F::FdFilestatSetTimes, &[fd, 5, 6, 0b0100]), 0);
    assert_eq!(world.stat("new")[5..], [time, 6, time]);
}

#[test]
fn a_listing_is_sorted_and_misses_nothing_while_its_files_are_removed() {
    let mut world = World::with_files(&[]);
    for name in ["b", "é", "a", "B", "-"] {
        world.save(&format!("tmp/{name}"), "");
    }
    let fd = world.open("tmp", OFLAG_DIRECTORY, 0).unwrap();
    assert_eq!(world.entry(fd, 4).unwrap(), "a");
    assert_eq!(world.entry(fd, (1 << 32) + 4), None);
    let mut names = Vec::new();
    while let Some(name) = world.entry(fd, names.len() as u64) {
        world.change(F::PathUnlinkFile, &format!("tmp/{name}"), "");
        names.push(name);
    }
    assert_eq!(names, [".", "..", "-", "B", "a", "b", "é"]);
    assert_eq!(world.change(F::PathRemoveDirectory, "tmp", ""), 0);
}

#[test]
fn written_files_take_at_most_the_memory_limit_until_they_are_removed_and_closed() {
    // The limit is 1 MiB, and a name takes half a block.
    let most = (1 << 20) - 4096;
    let mut world = World::with_files(&[]);
    let (first, second) = (world.create("a"), world.create("b"));
    assert_eq!(world.call(F::FdFilestatSetSize, &[first, most]), 0);
    let len = world.text(FIRST, "c");
    assert_eq!(
        world.result(F::PathCreateDirectory, &[3, FIRST, len]),
        WasiResult::OutOfMemory
    );
    assert_eq!(world.change(F::PathUnlinkFile, "a", ""), 0);
    assert_eq!(
        world.result(F::FdAllocate, &[second, 0, 1]),
        WasiResult::OutOfMemory
    );
    assert_eq!(world.call(F::FdClose, &[first]), 0);
    assert_eq!(world.call(F::FdAllocate, &[second, 0, most]), 0);
    let array = world.iovecs(&[(DATA, 1)]);
    for at in [most, 1 << 32, u64::MAX] {
        assert_eq!(
            world.result(F::FdPwrite, &[second, array, 1, at, OUT]),
            WasiResult::OutOfMemory
        );
    }
}

#[test]
fn names_space_and_pages_cost_fuel() {
    let large = "0123456789a".repeat(8000);
    let mut world = World::with_files(&[("large", &large)]);
    assert_eq!(world.price(|world| world.create("tmp/file")), 2 + 200 + 512);
    assert_eq!(
        world.price(|world| world.write(4, "12345678")),
        2 + 2 + 1024
    );
    assert_eq!(world.price(|world| world.write(4, "12345678")), 2 + 2);
    assert_eq!(world.price(|world| world.entry(3, 3)), 300 + 7 + 4);
    let fd = world.open("large", 0, FD_READ).unwrap();
    let mut read = String::new();
    let prices = [(); 3].map(|()| world.price(|world| read += &world.read(fd)));
    assert_eq!(prices, [4 + 7500 + 16_384, 4 + 7500, 4 + 7000 + 2 * 16_384]);
    assert_eq!(read, large);
}

#[test]
fn a_missing_chunk_ends_the_run_only_when_it_is_read() {
    let mut files = job_files(FILES);
    files.chunks = Arc::new(vec![b"sharedweights in two".to_vec()]);
    let mut world = World::build(|config| config.files = Some(files));
    assert_eq!(world.load("common"), "shared");
    let fd = world.open("data/model.bin", 0, FD_READ).unwrap();
    let args = [fd, world.iovecs(&[(DATA, 100)]), 1, OUT];
    assert_eq!(world.result(F::FdRead, &args), WasiResult::Unreadable);
}

#[test]
fn a_task_gets_its_label_in_its_arguments_and_gives_it_back_with_its_files() {
    let label = label("in/a.txt", "{}");
    let mut world = task(label.wrap(b"text"), "{} {rate} {{rate}} {other} {rate }{");
    assert_eq!(world.argument(), "in/a.txt {} {{}} {other} {rate }{");
    assert_eq!([world.read(0), world.load("in/a.txt")], ["text"; 2]);
    world.write(1, "said");
    world.save("out/in/a.png", "picture");
    // As `freopen` does it.
    let log = world.create("tmp/log");
    assert_eq!(world.call(F::FdRenumber, &[log, 1]), 0);
    world.write(1, "logged");
    assert_eq!(world.change(F::PathRename, "tmp/log", "out/in.log"), 0);
    assert_eq!(world.change(F::PathSymlink, "../common", "out/link"), 0);
    let files = vec![("in.log", &b"logged"[..]), ("in/a.png", b"picture")];
    let expected = TaskOutput {
        label,
        stdout: b"said",
        files,
    };
    assert_eq!(TaskOutput::decode(&world.finish().stdout), Ok(expected));
}

#[test]
fn standard_output_can_be_moved_away_and_back() {
    let mut world = World::with_files(&[]);
    let spare = world.create("spare");
    for (from, to, errno) in [(1, spare, 0), (spare, 1, 0), (1, spare, 8)] {
        assert_eq!(world.call(F::FdRenumber, &[from, to]), errno);
    }
    world.write(1, "back");
    assert_eq!(world.finish().stdout, b"back");
}

#[test]
fn an_input_hides_nothing_of_the_job() {
    for (name, path) in [
        ("", "input"),
        ("-v", "./-v"),
        ("common", "common"),
        ("common/a", "input/common/a"),
        ("data", "input/data"),
        ("data/model.bin", "input/data/model.bin"),
        ("out/a", "input/out/a"),
    ] {
        let mut world = task(label(name, "").wrap(b"shared"), "{}");
        assert_eq!(world.argument(), path);
        assert_eq!(world.load(path), "shared");
        assert_eq!(
            TaskOutput::decode(&world.finish().stdout).unwrap().files,
            []
        );
    }
    let mut world = World::with_files(&[("input/a", "kept")]);
    assert_eq!([world.load("input/a"), world.load("input_")], ["kept", ""]);
}

#[test]
fn an_invalid_label_is_data_and_huge_arguments_are_refused() {
    for input in [
        label("../a", "1").wrap(b""),
        label("a", "\0").wrap(b""),
        b"short".to_vec(),
    ] {
        let mut world = task(input.clone(), "{}{rate}");
        assert_eq!(world.argument(), "input{rate}");
        assert_eq!(world.read(0).as_bytes(), input);
        assert_eq!(world.finish().stdout, b"");
    }
    let mut world = task(
        label("", &"9".repeat(1025)).wrap(b""),
        &"{rate}".repeat(1024),
    );
    assert_eq!(world.call(F::ArgsSizesGet, &[OUT, OUT + 4]), 1);
}

#[test]
fn the_reduce_stage_has_the_files_and_plain_streams() {
    let input = label("a", "1").wrap(b"text");
    let mut world = World::build(|config| {
        config.files = Some(job_files(FILES));
        config.stdin = input.clone().into();
        config.random_task = REDUCE_RANDOM_TASK;
    });
    assert_eq!(world.read(0).as_bytes(), input);
    assert_eq!(world.load("common"), "shared");
    world.save("out/a", "dropped");
    world.write(1, "sum");
    let written = world.finish();
    assert_eq!(written.stdout, b"sum");
    assert_eq!(written.lost_files.list(), "out/a");
}

#[test]
fn files_outside_out_are_named_as_lost_and_do_not_change_the_output() {
    let run = |work: fn(&mut World)| {
        let mut world = task(label("in/a.txt", "1").wrap(b"text"), "{}");
        assert_eq!(world.load("in/a.txt"), "text");
        world.save("out/kept", "a");
        world.save("tmp/scratch", "b");
        work(&mut world);
        world.finish()
    };
    let tidy = run(|world| {
        world.save("removed", "c");
        assert_eq!(world.change(F::PathUnlinkFile, "removed", ""), 0);
        world.save("moved", "a");
        assert_eq!(world.change(F::PathRename, "moved", "out/kept"), 0);
        assert_eq!(world.change(F::PathCreateDirectory, "empty", ""), 0);
        world.open("in/a.txt", 0, FD_READ | FD_WRITE).unwrap();
    });
    assert!(tidy.lost_files.is_empty(), "{:?}", tidy.lost_files);
    let untidy = run(|world| {
        world.create("never closed");
        assert_eq!(world.change(F::PathCreateDirectory, "data/out", ""), 0);
        for path in ["in/a.txt.up", "in/a.txt", "data/out/new"] {
            world.save(path, "TEXT");
        }
    });
    let lost = "data/out/new, in/a.txt, in/a.txt.up, never closed";
    assert_eq!(untidy.lost_files.list(), lost);
    assert_eq!(untidy.stdout, tidy.stdout);
    let many = run(|world| (0..9).for_each(|name| world.save(&name.to_string(), "")));
    assert_eq!(many.lost_files.list(), "0, 1, 2, 3, 4, …");
}

#[test]
fn the_output_limit_counts_the_whole_encoding() {
    // 32 bytes before the files, and 9 for each besides its content.
    for (limit, too_large) in [(32 + 2 * 13, false), (32 + 2 * 13 - 1, true)] {
        let mut world = World::build(|config| {
            config.files = Some(job_files(&[]));
            config.output_limit = limit;
        });
        world.save("out/a", "four");
        assert_eq!(world.change(F::PathLink, "out/a", "out/b"), 0);
        assert_eq!(world.finish().too_large, too_large);
    }
}

#[test]
fn only_sockets_and_signals_are_not_supported() {
    for function in F::ALL.iter().filter(|function| **function != F::ProcExit) {
        let errno = World::with_files(&[]).call(*function, &[]);
        assert_eq!(
            errno != 52,
            function.is_supported_with_files(),
            "{function:?}"
        );
    }
}

fn path() -> impl Strategy<Value = String> {
    let name = prop::sample::select(&["out", "out", "tmp", "input", "a", "..", ".", ""][..]);
    prop::collection::vec(name, 1..4).prop_map(|names| names.join("/"))
}

fn change() -> impl Strategy<Value = F> {
    prop::sample::select(
        &[
            F::PathCreateDirectory,
            F::PathLink,
            F::PathRemoveDirectory,
            F::PathRename,
            F::PathSymlink,
            F::PathUnlinkFile,
        ][..],
    )
}

proptest! {
    #[test]
    fn a_written_file_is_like_a_vector(
        steps in prop::collection::vec((0..10_000_usize, 0..5000_usize, 0..3), 1..8),
    ) {
        let mut world = World::with_files(&[]);
        let fd = world.create("out/a");
        let mut expected = Vec::new();
        for ((at, len, kind), letter) in steps.into_iter().zip('a'..='z') {
            let text = letter.to_string().repeat(len);
            let appends = kind == 0;
            world.call(F::FdFdstatSetFlags, &[fd, appends.into()]);
            world.call(F::FdSeek, &[fd, at as u64, 0, OUT]);
            world.write(fd, &text);
            let at = if appends || len == 0 { expected.len() } else { at };
            expected.resize(expected.len().max(at + len), 0);
            expected[at..at + len].copy_from_slice(text.as_bytes());
            if kind == 1 {
                world.call(F::FdFilestatSetSize, &[fd, len as u64]);
                expected.resize(len, 0);
            }
        }
        prop_assert!(expected.starts_with(world.load("out/a").as_bytes()));
        let output = world.finish().stdout;
        prop_assert_eq!(TaskOutput::decode(&output).unwrap().files[0].1, &expected[..]);
    }

    #[test]
    fn any_changes_of_names_leave_a_valid_output(
        steps in prop::collection::vec((change(), path(), path()), 60),
    ) {
        let mut world = World::with_files(&[]);
        for (function, first, second) in steps {
            let opened = world.open(&first, OFLAG_DIRECTORY, 0);
            world.change(function, &first, &second);
            if let Ok(fd) = opened {
                prop_assert_eq!(world.entry(fd, 1).unwrap(), "..");
                prop_assert_eq!(world.call(F::FdClose, &[fd]), 0);
            }
        }
        let written = world.finish();
        prop_assert!(!written.too_large && TaskOutput::decode(&written.stdout).is_ok());
    }
}

#[test]
fn a_directory_does_not_move_below_itself_or_over_other_files() {
    let mut world = World::with_files(&[]);
    assert_eq!(world.change(F::PathCreateDirectory, "tmp/a", ""), 0);
    assert_eq!(world.change(F::PathRename, "tmp", "tmp/a/b"), 28);
    assert_eq!(world.change(F::PathRename, "out", "tmp"), 55);
    assert_eq!(world.change(F::PathRename, "out", "input"), 54);
    assert_eq!(world.change(F::PathRename, "input", "out"), 31);
    assert_eq!(world.change(F::PathRename, "tmp/a", "out"), 0);
    assert_eq!(world.stat("out/..")[1], 1);
}
