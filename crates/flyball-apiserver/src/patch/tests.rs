//! Tests of all patch types: a table of upstream's behaviour, and properties of patches like those of kubectl.

mod apply;
mod json;
mod strategic;
mod upstream;
