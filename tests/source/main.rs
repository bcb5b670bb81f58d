//! Rules for the files of the project, checked without starting anything.

#[cfg(test)]
mod changelog;
#[cfg(test)]
mod documents;
#[cfg(test)]
mod layering;
#[cfg(test)]
mod programs;
#[cfg(test)]
mod schemas;
#[cfg(test)]
mod statements;
#[cfg(test)]
mod translations;
