//! Has no code. With its dependencies, Cargo chooses the features of the whole workspace, so `cargo xtask test -p` selects it, and
//! compiles no dependency again. `cargo xtask tidy` checks the list.
