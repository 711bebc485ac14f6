module holdfast/bench/buyers

go 1.27
