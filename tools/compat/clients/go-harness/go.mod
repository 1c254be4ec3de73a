module understudy.dev/compat/harness

go 1.27.0
