package main

func (m withWorkers) Run() int { return m.tests.Run() }

func workerMain() { panic("workers need Unix sockets") }
