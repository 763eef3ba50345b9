module deadlock

go 1.22
