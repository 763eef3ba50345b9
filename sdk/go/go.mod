module dissent

go 1.27
