module holdfast/bench/go_load

go 1.27
