//! Finds the decimal separator of a column of numbers.

use crate::loads::cells::Row;
use crate::loads::number::{self, Decimal, Sign};
use crate::loads::{Meaning, MeasuredError, Reading};

/// What shows the decimal separator of a column whose own numbers don't.
pub(super) struct Notation<'r> {
    /// That of other columns.
    pub(super) usual: Option<Decimal>,
    /// What is between the cells; `None` in JSON, whose numbers have a point.
    pub(super) separator: Option<u8>,
    pub(super) reading: &'r Reading,
}

impl Notation<'_> {
    pub(super) fn decimal(&self, data: &[Row], column: usize) -> Result<Decimal, MeasuredError> {
        let given = self.reading.answer(Meaning::DecimalPoint);
        let given = given.map(|meaning| match meaning {
            Meaning::DecimalPoint => Decimal::Point,
            _ => Decimal::Comma,
        });
        if let Some(sign) = clear_sign(data, column)?.or(given).or(self.usual) {
            return Ok(sign);
        }

        let cells = || data.iter().map(|row| (row.cell(column), row.line));
        let unclear = cells().find(|(text, _)| number::sign(text) == Sign::Unclear);
        let Some((text, line)) = unclear else {
            return Ok(Decimal::Point);
        };

        // Semicolons are for countries with a decimal comma. But next to 900, neither `1,200` nor `1.200` is likely to be 1.2.
        let has_hundreds = cells().any(|(text, _)| text.parse().is_ok_and(|it: u32| it >= 100));
        match (text.contains(','), self.separator, has_hundreds) {
            (true, Some(b';'), false) => return Ok(Decimal::Comma),
            (_, Some(b';'), _) => {}
            (_, None, _) | (false, _, false) | (true, Some(b','), _) | (true, _, true) => {
                return Ok(Decimal::Point);
            }
            _ => {}
        }

        let whole = text.replace(['.', ','], "");
        let fraction = format!("{}0", text.replace(',', "."));
        let [of_thousands, of_fraction] = if text.contains(',') {
            [Meaning::DecimalPoint, Meaning::DecimalComma]
        } else {
            [Meaning::DecimalComma, Meaning::DecimalPoint]
        };
        let readings = [(of_thousands, whole), (of_fraction, fraction)];
        let why = self.reading.ask(&format!("{text:?}"), &readings);
        Err(MeasuredError::Line { line, why })
    }
}

/// The decimal separator of a column, from the first number that allows only one.
pub(super) fn clear_sign(data: &[Row], column: usize) -> Result<Option<Decimal>, MeasuredError> {
    let mut clear: Option<(Decimal, u64)> = None;
    for row in data {
        let text = row.cell(column);
        match (number::sign(text), clear) {
            (Sign::Only(sign), Some((other, line))) if sign != other => {
                return Err(MeasuredError::Line {
                    line: row.line,
                    why: format!(
                        "{text:?} has another decimal separator than the number in line {line}; use the same everywhere"
                    ),
                });
            }
            (Sign::Only(sign), None) => clear = Some((sign, row.line)),
            _ => {}
        }
    }
    Ok(clear.map(|(sign, _)| sign))
}
