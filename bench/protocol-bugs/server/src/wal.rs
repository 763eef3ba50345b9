//! A write-ahead log. A record is its length, its CRC-32 and its bytes.

// The scheduler compiles this file again, with its own file system.
use super::fs::{self, File};
use std::io::{Read, Result, Write};
use std::path::PathBuf;

const HEADER_BYTES: usize = 8;

pub struct Wal {
    dir: PathBuf,
    file: File,
}

fn first_record(bytes: &[u8]) -> Option<&[u8]> {
    let (length, rest) = bytes.split_first_chunk()?;
    let (checksum, rest) = rest.split_first_chunk()?;
    let record = rest.get(..u32::from_le_bytes(*length) as usize)?;
    // A block of zeros would pass for empty records.
    (!record.is_empty() && crc32fast::hash(record).to_le_bytes() == *checksum).then_some(record)
}

impl Wal {
    /// Returns the records, and discards a torn tail.
    pub fn open(dir: PathBuf) -> Result<(Wal, Vec<Vec<u8>>)> {
        let mut file =
            File::options().read(true).append(true).create(true).open(dir.join("wal"))?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let (mut records, mut end) = (Vec::new(), 0);
        while let Some(record) = first_record(&bytes[end..]) {
            end += HEADER_BYTES + record.len();
            records.push(record.to_vec());
        }
        file.set_len(end as u64)?;
        // After a process crash, what we have read may be only in the page cache.
        file.sync_all()?;
        File::open(&dir)?.sync_all()?;
        Ok((Wal { dir, file }, records))
    }

    pub fn append(&mut self, record: &[u8]) -> Result<()> {
        let length = (record.len() as u32).to_le_bytes();
        let checksum = crc32fast::hash(record).to_le_bytes();
        self.file.write_all(&[&length, &checksum, record].concat())?;
        self.file.sync_data()
    }

    pub fn checkpoint(&mut self, record: &[u8]) -> Result<()> {
        let temporary = self.dir.join("wal.new");
        self.file = File::create(&temporary)?;
        self.append(record)?;
        fs::rename(temporary, self.dir.join("wal"))?;
        File::open(&self.dir)?.sync_all()
    }
}
