module holdfast/bench/buyers

go 1.19
