module dissent

go 1.25
