package main

import (
	"cmp"
	"encoding/json"
	"net/http"
	"sync"
	"time"
)

// A requestLog has the requests for metrics by the user that has sent them.
type requestLog struct {
	lock   sync.Mutex
	byUser map[string]*requests
}

type requests struct {
	// For the metrics of all pods.
	Lists int `json:"lists"`
	// For those of one workload.
	Singles int `json:"singles"`
	// The seconds between two requests for the same workload.
	Periods []float64 `json:"periods"`
	last    map[string]time.Time
}

func (l *requestLog) add(r *http.Request) {
	l.lock.Lock()
	defer l.lock.Unlock()

	user := r.Header.Get("X-Remote-User")
	if l.byUser == nil {
		l.byUser = map[string]*requests{}
	}
	if l.byUser[user] == nil {
		l.byUser[user] = &requests{last: map[string]time.Time{}}
	}
	own := l.byUser[user]

	workload := r.URL.Query().Get("labelSelector")
	if workload == "" {
		own.Lists++
		return
	}

	own.Singles++
	if last, found := own.last[workload]; found {
		own.Periods = append(own.Periods, time.Since(last).Seconds())
	}
	own.last[workload] = time.Now()
}

// report responds with the requests of one user, and empties the log.
func (l *requestLog) report(w http.ResponseWriter, r *http.Request) {
	l.lock.Lock()
	defer l.lock.Unlock()

	json.NewEncoder(w).Encode(cmp.Or(l.byUser[r.PathValue("user")], &requests{}))
	l.byUser = nil
}
