//! The flags for loads, and the files that they name. Prints how each file was read.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use flyball_advice::load_facts::LoadFacts;
use flyball_manifest::objects::Object;
use flyball_scenario::loads::{FORMATS, Meaning, Reading};
use flyball_scenario::scenario::load_argument::arrivals::QueueArgument;
use flyball_scenario::scenario::load_argument::doubts::{LoadDoubts, UnitDoubt};
use flyball_scenario::scenario::load_argument::{self, Wish, WishError, Wishes};
use flyball_scenario::scenario::read::Document;
use flyball_scenario::scenario::recorded::recorded_pods;
use flyball_scenario::scenario::resolution::set_metric_resolution;
use flyball_scenario::scenario::unit::Seconds;
use flyball_scenario::scenario::workers::GivenWorkers;
use serde_json::Value;

use super::JobArgs;
use crate::exit::UsageError;
use crate::manifest_files::{self, RenderArgs};
use crate::output;

/// **Bound:** the size of a file with a measured load. A year with a value each minute has about 15
/// MiB.
const BYTES_MAX: usize = 64 << 20;

/// How manifests become a scenario: their load, and how they are rendered. A scenario gets a different load.
#[derive(Clone, Debug, Default, clap::Args)]
#[command(group = clap::ArgGroup::new("loads").multiple(true))]
pub(crate) struct LoadArgs {
    /// The load: x3 (three times today's), 900m (cpu of all pods), 900m..2700m (a rise), 900m..2700m..900m
    /// (a spike), or a file with a measured one; x3@10s rises in 10 s and not in 5 min; METRIC=LOAD for another metric; a factor also multiplies the other loads
    #[arg(long = "load", value_name = "LOAD", group = "loads")]
    pub(super) texts: Vec<String>,

    /// For a queue: the jobs that arrive each second, in the forms of --load: 5, 2..10, 2..10..2, 300/h, or a file
    #[arg(long, value_name = "LOAD", group = "loads", requires = "job_time")]
    arrivals: Option<String>,

    #[command(flatten)]
    jobs: JobArgs,

    /// The column or series of the file that is the load; several, or a pattern such as 'web-*',
    /// are added up
    #[arg(long, value_name = "NAME", requires = "loads")]
    load_column: Vec<String>,

    /// The unit of the file's values, such as millicores, percent, MiB, per-minute, per-interval or
    /// counter [default: from its heading]
    #[arg(long, value_name = "UNIT", requires = "loads")]
    load_unit: Option<String>,

    /// If the file has an average per pod: the column with the replica count, or a fixed count [default: from its headings]
    #[arg(long, value_name = "COLUMN|N", requires = "loads")]
    load_replicas: Option<String>,

    /// Multiply the file's values, for example by the cores for one request per second
    #[arg(long, value_name = "NUMBER", requires = "loads", value_parser = factor)]
    load_factor: Option<f64>,

    /// How to read what is ambiguous in the file, such as month/day, mm:ss, decimal-comma or gaps-zero; the error names the choices
    #[arg(long, value_name = "READING", requires = "loads")]
    load_as: Vec<Meaning>,

    /// Let the autoscaler see the usage of pods at once [default: manifests get the delays of metrics-server, and scenarios their own]
    #[arg(long, conflicts_with = "metric_resolution")]
    pub(super) no_delays: bool,

    #[command(flatten)]
    pub(super) resolution: ResolutionArgs,

    /// Whether these are the manifests of `--compare`, which get the load of the first ones.
    #[arg(skip)]
    pub(super) is_compared: bool,

    #[command(flatten)]
    pub(super) render: RenderArgs,
}

/// How metrics-server is set up.
#[derive(Clone, Copy, Debug, Default, clap::Args)]
pub(crate) struct ResolutionArgs {
    /// The --metric-resolution of your metrics-server: how often it measures the pods [default: 15s]
    #[arg(long, value_name = "DURATION", value_parser = Seconds::parse)]
    pub(crate) metric_resolution: Option<Seconds>,
}

impl LoadArgs {
    pub(crate) const fn is_given(&self) -> bool {
        !self.texts.is_empty() || self.arrivals.is_some()
    }

    fn queue(&self) -> Result<Option<QueueArgument>, UsageError> {
        let workers = self.jobs.workers();

        match (&self.arrivals, self.jobs.job_time) {
            (None, None) if workers == GivenWorkers::default() => Ok(None),
            (Some(arrivals), Some(job_ms)) => Ok(Some(QueueArgument {
                arrivals: arrivals.clone(),
                job_ms,
                workers,
            })),
            _ => Err(UsageError(
                "a queue needs the jobs that arrive each second and the time of a job, as in --arrivals 2..10 --job-time 20s"
                    .to_owned(),
            )),
        }
    }
}

pub(super) fn factor(text: &str) -> Result<f64, &'static str> {
    let number = text.parse().ok();
    let number = number.filter(|number: &f64| number.is_finite() && *number > 0.0);
    number.ok_or("write a number above 0, such as 0.02")
}

/// The loads of a command line. Each file is read once, and each line about it is printed once.
pub(super) struct Loads<'a> {
    pub(super) args: &'a LoadArgs,
    files: RefCell<BTreeMap<String, Result<String, String>>>,
    printed: RefCell<BTreeSet<String>>,
}

impl<'a> Loads<'a> {
    pub(super) fn new(args: &'a LoadArgs) -> Self {
        Self {
            args,
            files: RefCell::default(),
            printed: RefCell::default(),
        }
    }

    /// The loads for manifests whose scenario with a factor is `today`.
    pub(super) fn for_manifests(&self, today: &Value) -> crate::Result<Vec<Wish>> {
        let wishes = match self.args.queue()? {
            None => self.read(&self.reading(), |wishes| wishes.for_manifests(today))?,
            Some(queue) => {
                // The flags for a file are those of the arrivals.
                let mut wishes = self.read(&Reading::default(), |it| it.for_manifests(today))?;
                let arrivals = queue.wish(today, &self.reading(), &|name| self.open(name));
                wishes.push(arrivals.map_err(|why| UsageError(why.0))?);
                wishes
            }
        };

        // A utilization is one of the first manifests' request.
        let is_replaced = |wish: &Wish| self.args.is_compared && recorded_pods(wish).is_some();
        self.print(
            wishes
                .iter()
                .filter(|wish| !is_replaced(wish))
                .flat_map(Wish::notes),
        );
        Ok(wishes)
    }

    /// Changes the loads of a scenario, and returns them.
    pub(super) fn apply(&self, document: &mut Document) -> crate::Result<Vec<Wish>> {
        if !matches!(self.args.queue(), Ok(None)) {
            let why = "--arrivals and the flags for its jobs are for manifests; a scenario has them in load.queues, \
                and --load NAME=LOAD changes its arrivals";
            return Err(UsageError(why.to_owned()).into());
        }

        let wishes = self.read(&self.reading(), |wishes| {
            wishes.for_scenario(document.value())
        })?;
        self.print(wishes.iter().flat_map(Wish::notes));

        for wish in &wishes {
            load_argument::apply(document, wish).map_err(|why| UsageError(why.0))?;
        }
        Ok(wishes)
    }

    /// Changes the delays if that is wanted, and says what is known about the loads.
    pub(super) fn finish(
        &self,
        document: &mut Document,
        objects: &[Object],
        wishes: &[Wish],
    ) -> crate::Result<LoadFacts> {
        let workloads = document.value()["workloads"].as_array().map_or(0, Vec::len);
        for index in (0..workloads).filter(|_| self.args.no_delays) {
            for field in ["interval", "window", "lag"] {
                let path = format!("workloads[{index}].scrape.{field}");
                document.set(&path, Value::Null).map_err(UsageError)?;
            }
        }

        if let Some(every) = self.args.resolution.metric_resolution {
            set_metric_resolution(document, every).map_err(|why| UsageError(why.0))?;
        }

        let is_multiplied = self.args.load_factor.is_some();
        Ok(LoadFacts::of(objects, wishes, is_multiplied))
    }

    /// Warns if a load from a flag or a file does not fit its workload. Returns whether its unit is in doubt.
    pub(super) fn doubt(&self, document: &Document, wishes: &[Wish]) -> Option<UnitDoubt> {
        if wishes.iter().all(Wish::is_factor) && document.notes().is_empty() {
            return None;
        }

        let doubts = LoadDoubts::of(document.value(), wishes);
        self.print(&doubts.warnings);
        doubts.unit
    }

    fn read(
        &self,
        reading: &Reading,
        read: impl FnOnce(Wishes<'_>) -> Result<Vec<Wish>, WishError>,
    ) -> Result<Vec<Wish>, WishError> {
        read(Wishes::new(&self.args.texts, reading, &|name| {
            self.open(name)
        }))
    }

    fn reading(&self) -> Reading {
        let mut reading = Reading::default();
        reading.columns.clone_from(&self.args.load_column);
        reading.unit.clone_from(&self.args.load_unit);
        reading.meanings.clone_from(&self.args.load_as);
        reading.factor = self.args.load_factor;
        reading.replicas.clone_from(&self.args.load_replicas);
        reading
    }

    fn open(&self, name: &str) -> Result<String, String> {
        let mut files = self.files.borrow_mut();
        let file = files.entry(name.to_owned());
        file.or_insert_with(|| text(Path::new(name))).clone()
    }

    fn print<'l>(&self, lines: impl IntoIterator<Item = &'l String>) {
        for line in lines {
            if self.printed.borrow_mut().insert(line.clone()) {
                output::to_stderr(line);
            }
        }
    }
}

/// The text of a file with a measured load.
pub(super) fn text(file: &Path) -> Result<String, String> {
    let bytes = manifest_files::read_up_to(BYTES_MAX, file).map_err(|error| error.to_string())?;
    if bytes.len() > BYTES_MAX {
        let most = BYTES_MAX >> 20;
        return Err(format!(
            "the file is larger than {most} MiB; export it with a longer step"
        ));
    }
    flyball_manifest::text::of_export(bytes).ok_or_else(|| {
        format!("the file is not text; save it as UTF-8, or unpack it first. {FORMATS}")
    })
}
