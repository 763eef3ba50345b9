//! The part of `std::fs` that the write-ahead log uses, in memory and with crashes. It forgives
//! what ext4 forgives: every sync commits the directory, and the data of a renamed file.

use rand::{rngs::StdRng, Rng};
use std::io::{ErrorKind::NotFound, Read, Result, Write};
use std::path::{Path, PathBuf};
use std::{cell::RefCell, collections::BTreeMap, rc::Rc};

const SECTOR_BYTES: usize = 512;

/// The payload with which a node unwinds when it crashes.
pub struct Crash;

#[derive(Default)]
struct Inode {
    bytes: Vec<u8>,
    synced: usize,
    /// The size at its last rename.
    renamed: usize,
}

#[derive(Clone, Default)]
pub struct File(Rc<RefCell<Inode>>);

#[derive(Default)]
pub struct Disk {
    files: BTreeMap<PathBuf, File>,
    /// The durable directory, if it differs.
    committed: Option<BTreeMap<PathBuf, File>>,
    /// The storage steps until a crash.
    pub countdown: Option<u32>,
}

thread_local! {
    /// The disk of the running node.
    pub static MOUNTED: RefCell<Disk> = RefCell::default();
}

impl Disk {
    fn directory(&mut self) -> &mut BTreeMap<PathBuf, File> {
        self.committed.get_or_insert_with(|| self.files.clone());
        &mut self.files
    }

    fn commit(&mut self) {
        if self.committed.take().is_some() {
            for mut inode in self.files.values().map(|file| file.0.borrow_mut()) {
                inode.synced = inode.synced.max(std::mem::take(&mut inode.renamed));
            }
        }
    }

    /// Unsynced data is lost, or torn at a sector boundary, or replaced by zeros from there on.
    pub fn lose_power(&mut self, random: &mut StdRng) {
        let (commits, is_torn, keeps_size): (bool, bool, bool) = random.r#gen();
        if commits {
            self.commit();
        } else if let Some(files) = self.committed.take() {
            self.files = files;
        }
        for mut inode in self.files.values().map(|file| file.0.borrow_mut()) {
            let size = inode.bytes.len();
            let kept = inode.synced.next_multiple_of(if is_torn { SECTOR_BYTES } else { 1 });
            inode.bytes.truncate(kept);
            if is_torn && keeps_size {
                inode.bytes.resize(size, 0);
            }
            inode.synced = inode.bytes.len();
        }
    }
}

fn step<T>(action: impl FnOnce(&mut Disk) -> T) -> Result<T> {
    MOUNTED.with_borrow_mut(|disk| {
        if disk.countdown == Some(0) {
            std::panic::resume_unwind(Box::new(Crash));
        }
        disk.countdown = disk.countdown.map(|steps| steps - 1);
        Ok(action(disk))
    })
}

pub fn rename(from: PathBuf, to: PathBuf) -> Result<()> {
    step(|disk| {
        let file = disk.directory().remove(&from).ok_or(NotFound)?;
        let size = file.0.borrow().bytes.len();
        file.0.borrow_mut().renamed = size;
        disk.files.insert(to, file);
        Ok(())
    })?
}

/// Every file is readable, append-only and created on demand.
pub struct Options;

impl Options {
    pub fn read(self, _: bool) -> Self {
        self
    }

    pub fn append(self, _: bool) -> Self {
        self
    }

    pub fn create(self, _: bool) -> Self {
        self
    }

    pub fn open(self, path: PathBuf) -> Result<File> {
        step(|disk| disk.directory().entry(path).or_default().clone())
    }
}

impl File {
    pub fn options() -> Options {
        Options
    }

    pub fn open(_directory: &Path) -> Result<File> {
        Ok(File::default())
    }

    pub fn create(path: &Path) -> Result<File> {
        let file = File::default();
        step(|disk| disk.directory().insert(path.into(), file.clone()))?;
        Ok(file)
    }

    pub fn set_len(&self, size: u64) -> Result<()> {
        step(|_| {
            let mut inode = self.0.borrow_mut();
            inode.bytes.truncate(size as usize);
            inode.synced = inode.synced.min(size as usize);
        })
    }

    pub fn sync_all(&self) -> Result<()> {
        step(Disk::commit)?;
        let mut inode = self.0.borrow_mut();
        inode.synced = inode.bytes.len();
        Ok(())
    }

    pub fn sync_data(&self) -> Result<()> {
        self.sync_all()
    }
}

impl Read for File {
    fn read(&mut self, _: &mut [u8]) -> Result<usize> {
        unreachable!("the log is read whole")
    }

    fn read_to_end(&mut self, bytes: &mut Vec<u8>) -> Result<usize> {
        bytes.write(&self.0.borrow().bytes)
    }
}

impl Write for File {
    fn write(&mut self, bytes: &[u8]) -> Result<usize> {
        step(|_| self.0.borrow_mut().bytes.write(bytes))?
    }

    fn flush(&mut self) -> Result<()> {
        Ok(())
    }
}
