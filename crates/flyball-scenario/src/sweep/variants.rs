//! Sweeps of fields from which other parts of a scenario are derived, so that each value needs a scenario of its own.

use serde_json::Value;

use super::{Axis, Sweep, SweepError, values};
use crate::scenario::read::Document;

/// A scenario for each combination of the values of some axes. By default, there is no such axis.
#[derive(Debug, Default)]
pub struct Variants {
    /// The positions of those axes among all.
    positions: Vec<usize>,
    /// In the order of a grid.
    documents: Vec<Document>,
}

impl Variants {
    /// The variants for the axes at these `positions`. `derive` gets a value for each of them.
    pub fn new<E>(
        axes: &[Axis],
        positions: Vec<usize>,
        mut derive: impl FnMut(Vec<Value>) -> Result<Document, E>,
    ) -> Result<Self, E> {
        let varied: Vec<_> = positions.iter().map(|at| axes[*at].clone()).collect();
        let count = varied.iter().map(|axis| axis.values.len()).product();
        let documents = (0..count).map(|index| derive(values(&varied, index)));

        Ok(Self {
            positions,
            documents: documents.collect::<Result<_, _>>()?,
        })
    }

    /// [`Sweep::new`], with these variants in place of the `document`.
    pub fn sweep<'d>(
        &'d self,
        document: &'d Document,
        axes: &'d [Axis],
    ) -> Result<Sweep<'d>, SweepError> {
        Ok(Sweep {
            variants: Some(self).filter(|it| !it.positions.is_empty()),
            ..Sweep::new(document, axes)?
        })
    }

    /// The scenario with these values of all axes.
    pub(super) fn document(&self, axes: &[Axis], values: &[Value]) -> Result<Document, SweepError> {
        let index = self.positions.iter().fold(0, |index, at| {
            let all = &axes[*at].values;
            let own = all.iter().position(|value| *value == values[*at]);
            index * all.len() + own.unwrap_or(0)
        });

        let mut document = self.documents[index].clone();
        for at in (0..axes.len()).filter(|at| !self.positions.contains(at)) {
            document
                .set(&axes[at].path, values[at].clone())
                .map_err(SweepError::Axis)?;
        }
        Ok(document)
    }
}
