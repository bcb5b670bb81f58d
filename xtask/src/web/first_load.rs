//! Size of what a browser downloads before it can show the first page. The crate `bench` includes
//! this file, too.

use anyhow::{Context as _, Result};
use std::fs;
use std::path::Path;

/// Sum of `index.html` and all assets that it names, as they are sent, kB of 1,000 bytes. `web` is
/// the folder with the web part.
pub(crate) fn kilobytes(web: &Path) -> Result<f64> {
    let page = web.join("index.html");
    let text = fs::read_to_string(&page);
    let text = text.with_context(|| format!("cannot read {}", page.display()))?;
    let mut bytes = size(&page)?;
    for asset in assets(&text) {
        bytes += sent_bytes(web, asset)?;
    }
    Ok(bytes / 1_000.0)
}

/// Size of an asset as it is sent. Small files are not compressed.
pub(crate) fn sent_bytes(web: &Path, asset: &str) -> Result<f64> {
    let [file, compressed] =
        [asset.to_owned(), format!("{asset}.br")].map(|name| web.join("assets").join(name));
    size(&compressed).or_else(|_| size(&file))
}

/// Names of the assets in a page.
fn assets(page: &str) -> impl Iterator<Item = &str> {
    let rests = page.split("\"/assets/").skip(1);
    rests.filter_map(|rest| rest.split('"').next())
}

fn size(file: &Path) -> Result<f64> {
    let about = fs::metadata(file).with_context(|| format!("cannot read {}", file.display()))?;
    let bytes = u32::try_from(about.len()).context("a file of 4 GB")?;
    Ok(f64::from(bytes))
}

#[cfg(test)]
mod tests {
    use super::assets;

    #[test]
    fn a_page_names_its_module_and_all_that_starts_it() {
        let page = include_str!("../../../web-ui/static/index.html");
        let named: Vec<&str> = assets(page).collect();
        let places = [
            "icon", "style", "early", "glue", "loader", "module", "start",
        ];
        assert_eq!(named, places.map(|place| format!("{{{{{place}}}}}")));
    }
}
