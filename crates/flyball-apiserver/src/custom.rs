//! Custom resources: kinds that CustomResourceDefinitions define. A definition is compiled into one
//! [`flyball_manifest::kind::Kind`] with the rules of its schemas. The kind CustomResourceDefinition itself is
//! in `kinds`; `definitions` makes definitions take effect.

pub(crate) mod compile;
pub(crate) mod jsonpath;
pub(crate) mod printer;
mod scale;
pub(crate) mod strategy;
