//! Where a task finds a file of its submitter.

/// The relative path under which tasks see a file of the user. A task's working directory is also
/// its root, so `/` and `../` at the beginning are dropped.
pub fn task_path(path: &str) -> String {
    let mut names = Vec::new();
    for name in path.split('/') {
        match name {
            "" | "." => {}
            ".." => {
                names.pop();
            }
            name => names.push(name),
        }
    }
    names.join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_stay_below_the_working_directory() {
        for path in [
            "data/a",
            "./data//a",
            "/data/a",
            "../../data/a",
            "data/b/../a",
        ] {
            assert_eq!(task_path(path), "data/a", "{path}");
        }
    }
}
